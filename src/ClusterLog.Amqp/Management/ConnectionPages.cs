using System.Text.Json.Nodes;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Consuming;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;

namespace ClusterLog.Amqp.Management;

/// <summary>Describes this broker's connections, channels and consumers, for any broker's management API.</summary>
internal sealed class ConnectionPages(AmqpGateway gateway, string node)
{
    public const string Subject = "amqp.connections";

    /// <summary>A page ends with the connection that takes it beyond this many items.</summary>
    private const int PageItems = 500;

    internal enum View
    {
        Connections,
        Channels,
        Consumers,

        /// <summary>For each connection, only its number of channels.</summary>
        Counts,
    }

    public Page Read(Query query)
    {
        var connections = gateway.Connections.Keys
            .Where(query.Matches)
            .OrderBy(static one => one.Name, StringComparer.Ordinal);
        List<JsonObject> items = [];
        foreach (var connection in connections)
        {
            items.AddRange(Describe(connection, query.View));
            if (items.Count >= PageItems)
            {
                return new(items, connection.Name);
            }
        }

        return new(items, Next: null);
    }

    private IEnumerable<JsonObject> Describe(OpenConnection connection, View view) => view switch
    {
        View.Connections => [Describe(connection)],
        View.Counts => [new() { ["channels"] = connection.Handshake.Channels!.Describe().Count }],
        View.Channels => connection.Handshake.Channels!.Describe().Select(channel => Describe(connection, channel)),
        _ => from channel in connection.Handshake.Channels!.Describe()
             from consumer in channel.Consumers
             select Describe(connection, channel, consumer),
    };

    private JsonObject Describe(OpenConnection connection)
    {
        var (state, handshake) = (connection.State, connection.Handshake);
        var json = Identify(connection, connection.Name);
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

    private JsonObject Describe(OpenConnection connection, ChannelSnapshot channel)
    {
        var json = Identify(connection, channel);
        json["connection_details"] = Identify(connection, connection.Name);
        json["state"] = "running";
        json["confirm"] = channel.Confirms;
        json["transactional"] = channel.IsTransactional;
        json["consumer_count"] = channel.Consumers.Count;
        json["prefetch_count"] = channel.Prefetch;
        json["messages_unacknowledged"] = channel.Unacknowledged;
        json["messages_unconfirmed"] = channel.Unconfirmed;
        return json;
    }

    private JsonObject Describe(OpenConnection connection, ChannelSnapshot channel, ListedConsumer listed)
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
            ["channel_details"] = Identify(connection, channel),
            ["ack_required"] = listed.Prefetch is not null,
            ["prefetch_count"] = listed.Prefetch ?? 0,
            ["exclusive"] = listed.IsExclusive,
            ["active"] = isActive,
            ["activity_status"] = !isSingle ? "up" : isActive ? "single_active" : "waiting",
            ["consumer_timeout"] = source.TimeoutMs ?? connection.State.Options.ConsumerTimeoutMs ?? 0,
            ["arguments"] = FieldJson.ToJson(FieldTable.Decode(listed.Arguments)),
        };
    }

    private JsonObject Identify(OpenConnection connection, ChannelSnapshot channel)
    {
        var json = Identify(connection, $"{connection.Name} ({channel.Number})");
        json["number"] = channel.Number;
        json["connection_name"] = connection.Name;
        return json;
    }

    private JsonObject Identify(OpenConnection connection, string name) => new()
    {
        ["name"] = name,
        ["node"] = node,
        ["user"] = connection.State.User,
        ["vhost"] = connection.Handshake.Channels!.VirtualHost,
        ["peer_host"] = connection.Peer.Address.ToString(),
        ["peer_port"] = connection.Peer.Port,
    };

    /// <summary>A filter that is null matches all.</summary>
    internal sealed record Query(View View, string? VirtualHost, string? User, string? Name, string After = "")
    {
        public bool Matches(OpenConnection connection) => connection.Handshake.Channels is { } channels
            && (VirtualHost is null || VirtualHost == channels.VirtualHost)
            && (User is null || User == connection.Handshake.Lease!.User)
            && (Name is null || Name == connection.Name)
            && string.CompareOrdinal(connection.Name, After) > 0;
    }

    /// <param name="Next">The next query's <see cref="Query.After"/>; null at the end.</param>
    internal sealed record Page(List<JsonObject> Items, string? Next);
}
