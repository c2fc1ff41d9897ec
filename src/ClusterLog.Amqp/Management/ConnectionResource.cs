using System.Text.Json.Nodes;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Consuming;
using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>
/// The connections, channels and consumers of this broker. Other brokers' are not known here. Those of other users need
/// Describe on the cluster, as every other list of users' names does.
/// </summary>
internal static class ConnectionResource
{
    public static ManagementReply ListConnections(ManagementCall call) =>
        ManagementReply.List(Find(call).Select(connection => Describe(call, connection)));

    public static ManagementReply GetConnection(ManagementCall call) =>
        ManagementReply.Json(Describe(call, Find(call).FirstOrDefault() ?? throw ManagementException.NotFound()));

    public static ManagementReply ListChannels(ManagementCall call) => ManagementReply.List(Channels(call));

    public static ManagementReply GetChannel(ManagementCall call) => ManagementReply.Json(
        Channels(call).FirstOrDefault(channel => (string?)channel["name"] == call["channel"])
        ?? throw ManagementException.NotFound());

    public static ManagementReply ListConsumers(ManagementCall call) => ManagementReply.List(
        from connection in Find(call)
        from channel in connection.Handshake.Channels!.Describe()
        from consumer in channel.Consumers
        select Describe(call, connection, channel, consumer));

    private static IEnumerable<OpenConnection> Find(ManagementCall call)
    {
        var name = call.FindName("connection");
        var seesAll =
            call.Broker.Allows(call.Lease.Caller, AclResourceType.Cluster, SecurityNames.Any, AclOperation.Describe);
        return from connection in call.Gateway.Connections.Keys
               where connection.Handshake.Channels is { } channels && call.Covers(channels.VirtualHost)
               where seesAll || connection.Handshake.Lease!.User == call.Lease.User
               where name is null || connection.Name == name
               select connection;
    }

    private static IEnumerable<JsonObject> Channels(ManagementCall call) =>
        from connection in Find(call)
        from channel in connection.Handshake.Channels!.Describe()
        select Describe(call, connection, channel);

    private static JsonObject Describe(ManagementCall call, OpenConnection connection)
    {
        var (state, handshake) = (connection.State, connection.Handshake);
        var json = Identify(call, connection, connection.Name);
        json["protocol"] = "AMQP 0-9-1";
        json["type"] = "network";
        json["state"] = state.CloseReason is not null ? "closing" : state.Blocking.IsBlocked ? "blocked" : "running";
        json["host"] = connection.Local.Address.ToString();
        json["port"] = connection.Local.Port;
        json["connected_at"] = connection.ConnectedAt.ToUnixTimeMilliseconds();
        json["channels"] = handshake.Channels!.Describe().Count;
        json["channel_max"] = handshake.Channels.ChannelsMax;
        json["frame_max"] = state.FrameBytesMax;
        json["timeout"] = state.HeartbeatSeconds;
        json["client_properties"] = FieldJson.ToJson(FieldTable.Decode(handshake.ClientProperties));
        json["user_provided_name"] = json["client_properties"]!["connection_name"]?.DeepClone();
        return json;
    }

    private static JsonObject Describe(ManagementCall call, OpenConnection connection, ChannelSnapshot channel)
    {
        var json = Identify(call, connection, channel);
        json["connection_details"] = Identify(call, connection, connection.Name);
        json["state"] = "running";
        json["confirm"] = channel.Confirms;
        json["transactional"] = channel.IsTransactional;
        json["consumer_count"] = channel.Consumers.Count;
        json["prefetch_count"] = channel.Prefetch;
        json["messages_unacknowledged"] = channel.Unacknowledged;
        json["messages_unconfirmed"] = channel.Unconfirmed;
        return json;
    }

    private static JsonObject Describe(
        ManagementCall call, OpenConnection connection, ChannelSnapshot channel, ListedConsumer listed)
    {
        var (source, host) = (listed.Consumer.Source, connection.Handshake.Channels!.VirtualHost);
        var isSingle = source.Queue.Definition.SingleActiveConsumer;
        var isActive = !isSingle || listed.Registration.IsOldest;

        // Whoever knows the full name of a reply queue can send replies to its consumer.
        var queue = source.Queue.IsForReplies ? Queue.ReplyTo : source.Queue.Name;
        return new()
        {
            ["consumer_tag"] = listed.Tag,
            ["queue"] = new JsonObject { ["name"] = queue, ["vhost"] = host },
            ["channel_details"] = Identify(call, connection, channel),
            ["ack_required"] = listed.Prefetch is not null,
            ["prefetch_count"] = listed.Prefetch ?? 0,
            ["exclusive"] = listed.IsExclusive,
            ["active"] = isActive,
            ["activity_status"] = !isSingle ? "up" : isActive ? "single_active" : "waiting",
            ["consumer_timeout"] = source.TimeoutMs ?? connection.State.Options.ConsumerTimeoutMs ?? 0,
            ["arguments"] = FieldJson.ToJson(FieldTable.Decode(listed.Arguments)),
        };
    }

    private static JsonObject Identify(ManagementCall call, OpenConnection connection, ChannelSnapshot channel)
    {
        var json = Identify(call, connection, $"{connection.Name} ({channel.Number})");
        json["number"] = channel.Number;
        json["connection_name"] = connection.Name;
        return json;
    }

    private static JsonObject Identify(ManagementCall call, OpenConnection connection, string name) => new()
    {
        ["name"] = name,
        ["node"] = call.Options.Node,
        ["user"] = connection.State.User,
        ["vhost"] = connection.Handshake.Channels!.VirtualHost,
        ["peer_host"] = connection.Peer.Address.ToString(),
        ["peer_port"] = connection.Peer.Port,
    };
}
