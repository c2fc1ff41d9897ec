namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>What of a broker's replicas is not as it should be, counted, a moment ago; of the whole broker, never by topic.</summary>
/// <param name="Groups">The groups that it has a replica of, that of the metadata included.</param>
/// <param name="Led">Those that it leads.</param>
/// <param name="WithoutLeader">Those whose leader it does not know.</param>
/// <param name="WithoutLeaderSeconds">For how long there has been one of these.</param>
/// <param name="UnderReplicated">Those that it leads and that have a missing follower.</param>
/// <param name="CatchingUp">Its replicas that are not in sync.</param>
/// <param name="Failed">Replicas that have stopped.</param>
/// <param name="Lost">Partitions whose only replica was here, and is lost.</param>
/// <param name="FollowerEntriesBehind">
/// The most entries that a follower lacks of one group: a follower of this broker, or its own replica that is behind.
/// </param>
/// <param name="FollowerBytesBehind">About the most bytes.</param>
internal sealed record HealthFigures(
    int Groups,
    int Led,
    int WithoutLeader,
    long WithoutLeaderSeconds,
    int UnderReplicated,
    int CatchingUp,
    int Failed,
    int Lost,
    long FollowerEntriesBehind,
    long FollowerBytesBehind);
