namespace ClusterLog.Protocol.Tracking;

/// <summary>The verified user of a connection, and what the client says about itself, which may be any text.</summary>
internal readonly record struct ClientIdentity(string User, string ClientName, string Software);
