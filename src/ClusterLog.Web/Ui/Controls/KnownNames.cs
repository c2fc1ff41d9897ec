using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Web.Routing;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Lists the names that a field offers.</summary>
public delegate Task<IEnumerable<string>> NameSource(Admin admin);

/// <summary>The names that the user may describe. Fields also take others, such as patterns.</summary>
internal static class KnownNames
{
    public static NameSource Topics { get; } = static async admin =>
        (await admin.ListTopicsAsync()).Select(static one => one.Name);

    public static NameSource Groups { get; } = static async admin =>
        (await admin.ListGroupsAsync()).Select(static one => one.Name);

    public static NameSource Users { get; } = static async admin =>
        (await admin.Security.ListUsersAsync()).Select(static one => one.Name);

    public static NameSource Subjects { get; } = static async admin => await admin.Schemas.ListSubjectsAsync();

    public static NameSource VirtualHosts { get; } = static async admin =>
        (await admin.Queues.ListAsync()).Select(static one => one.VirtualHost)
        .Concat((await ListExchangesAsync(admin)).Select(static one => one.VirtualHost))
        .Append(QueueNames.DefaultVirtualHost);

    /// <param name="virtualHost">Null for all.</param>
    public static NameSource Queues(string? virtualHost) => async admin => (await admin.Queues.ListAsync())
        .Where(one => virtualHost is null || one.VirtualHost == virtualHost)
        .Select(static one => one.Name);

    public static NameSource Exchanges(string virtualHost) => async admin =>
        (await RouteTopology.ReadAsync(admin, CancellationToken.None)).Exchanges
        .Where(one => one.IsBuiltIn || one.VirtualHost == virtualHost)
        .Select(static one => one.Name);

    public static NameSource? Of(string resourceType) => Enum.Parse<AclResourceType>(resourceType) switch
    {
        AclResourceType.Topic => Topics,
        AclResourceType.Group => Groups,
        AclResourceType.Subscription => Queues(null),
        AclResourceType.Subject => Subjects,
        _ => null,
    };

    private static async Task<IEnumerable<ExchangeDefinition>> ListExchangesAsync(Admin admin) =>
        (await admin.Routes.ListAsync()).OfType<ExchangeDefinition>();
}
