"""Of the waiting pods that safe moves could seat, how many does the preset seat?"""
