// These tests mostly wait, so one per core would leave the cores idle.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
