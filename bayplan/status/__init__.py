"""`bayplan status`: what the installed system is doing, on one screen."""
