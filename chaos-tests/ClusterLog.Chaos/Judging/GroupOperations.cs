using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Judging;

/// <summary>Records from one offset up to, not including, another, which a member processed under a grant.</summary>
internal sealed record GroupRun(long Member, long Epoch, long From, long Next, string? KafkaGroup = null);

/// <summary>An offset that a member committed, or tried to.</summary>
internal sealed record GroupCommit(long Member, long Epoch, long Next, Outcome Outcome, string? KafkaGroup);
