"""Look-ahead: send the next items of a loop to the host before the previous result is back.

It saves round trips and never changes a result. An item is evaluated *ahead* (early) if the previous one has not
finished yet, and *in its turn* otherwise. `items` is the place to start reading.

Plans and applies also contact hosts before a task is reached: see `early_answers` and `logins`.
"""
