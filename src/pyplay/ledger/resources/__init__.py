"""Resources: the things that modules manage, such as files, packages and users, and how they change.

Suppose that an apply runs `postgresql_db: {name: shop}`:

1. Built-in modules describe their resources themselves, but this one cannot. `declarations` finds it in
   `resources.yml`, and works out from the arguments that it manages the database `shop`.
2. The host answers with a JSON mapping for that database. `entries` validates it, and makes a `model.Resource` of it.
3. `bounds` limits the size of the answer, and `answers` checks that it names no other database.
4. `kept` describes the undo data that comes with a change, and `undo` how the module removes the database again.

`kinds` says what is special about files, users and so on, and `cloud` how to find a resource by the id that a cloud has
given it. Regular runs do not load this package.
"""
