namespace ClusterLog.Raft;

/// <summary>
/// What a leader knows of the links to its followers, which all groups share. It affects timing only.
/// </summary>
internal interface ILinks
{
    /// <summary>
    /// Whether entries may be sent now. If not, the core asks for them with a <see cref="LoadRequest"/>.
    /// </summary>
    /// <param name="unsentBytes">What the core has just put into its output for this member.</param>
    /// <param name="inflightBytes">What the member would have in flight with these entries.</param>
    bool HasRoom(ReplicaId member, long unsentBytes, long inflightBytes);

    /// <summary>Whether the round trip is too long to hold entries back until an answer comes.</summary>
    bool IsLong(ReplicaId member);
}
