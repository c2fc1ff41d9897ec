namespace ClusterLog.Chaos.Nemeses;

/// <summary>What a nemesis costs, and so how many of its kind there may be in one storm.</summary>
internal enum Toll
{
    /// <summary>Nothing that does not come back by itself: as many as there are, at once.</summary>
    Passing,

    /// <summary>Who leads, step by step. One in a storm, since two would undo each other.</summary>
    Leaders,

    /// <summary>
    /// What one broker has on disk. One in a storm, since a partition has three replicas, and a record may be on two of them: the
    /// next may come when the others have filled that broker again.
    /// </summary>
    Data,

    /// <summary>Who belongs to the cluster, or holds what. One at a time, as an operator would.</summary>
    Members,

    /// <summary>One broker's wall clock. One in a storm, since a majority of wrong clocks is believed.</summary>
    Clock,

    /// <summary>It checks that the cluster is available, so it shares its storm only with a clock jump.</summary>
    Exclusive,
}
