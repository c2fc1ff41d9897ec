using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Redis.Sessions;

/// <summary>What commands keep for a connection. Disposed at RESET, at a change of user, and at the end.</summary>
internal interface IConnectionState : IAsyncDisposable
{
    /// <summary>The uses that last without further commands. Any thread may read it.</summary>
    IEnumerable<ResourceUse> OpenUses => [];
}
