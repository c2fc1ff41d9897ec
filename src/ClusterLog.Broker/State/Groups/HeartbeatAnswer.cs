namespace ClusterLog.Broker.State.Groups;

/// <summary>What a coordinator says to a heartbeat: an answer, or to ask again, at once or when something ends.</summary>
/// <param name="Response">For the member; null where the heartbeat is to be looked at again.</param>
/// <param name="Held">When to look again, if not at once.</param>
/// <param name="HeldMs">For how long at most.</param>
internal sealed record HeartbeatAnswer(MemberAssignment? Response, HeldHeartbeat? Held = null, long HeldMs = 0)
{
    /// <summary>The log has taken the member in, or what it says of itself.</summary>
    public static HeartbeatAnswer Again { get; } = new(Response: null);
}
