using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Ui.Connections;

/// <summary>How the console words a connection.</summary>
internal static class ConnectionText
{
    public static string Protocol(ConnectionDescription one) => one.Protocol switch
    {
        ConnectionProtocol.Amqp => "AMQP",
        ConnectionProtocol.Aws => "AWS",
        ConnectionProtocol.Http => "HTTP",
        ConnectionProtocol.PubSub => "Pub/Sub",
        var other => $"{other}",
    };

    public static string Client(ConnectionDescription one) => one.ClientName ?? one.Software ?? "Unnamed";

    public static string Rate(long bytesPerSecond) => HumanFormat.BytesPerSecond(bytesPerSecond);

    public static string Use(ConnectionUse use)
    {
        var action = use.Role switch
        {
            ConnectionRole.Producer => "Produces to",
            ConnectionRole.Consumer => "Consumes",
            ConnectionRole.Receiver => "Receives from",
            _ => "Uses",
        };
        return $"{action} {use.Subscription ?? use.Topic}{(use.Group is null ? "" : $" in group {use.Group}")}";
    }

    /// <summary>What the filter of a table searches.</summary>
    public static string Searchable(ConnectionDescription one) =>
        $"{one.Id} {Protocol(one)} {one.User} {one.Tenant} {one.ClientName} {one.Software} {one.Address} "
        + string.Join(' ', one.Uses.Select(Use));
}
