namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>The service key of the client that relays a context's outbox.</summary>
internal sealed record OutboxClient(Type Context, string? Key);
