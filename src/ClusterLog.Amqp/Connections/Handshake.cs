using System.Net;
using System.Text;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Connections;

/// <summary>Logs a connection in and negotiates its limits. Owns the caller's client lease and quota.</summary>
internal sealed class Handshake(
    ConnectionState connection, AmqpGateway gateway, IPAddress address, CertificateLogin? certificate) : IDisposable
{
    private const int HeartbeatSeconds = 60;

    private static readonly FieldTable ServerProperties = new()
    {
        ["product"] = Field.Of("ClusterLog"),
        ["version"] = Field.Of(typeof(Handshake).Assembly.GetName().Version!.ToString(3)),
        ["platform"] = Field.Of(".NET"),
        ["capabilities"] = Field.Of(new FieldTable
        {
            ["publisher_confirms"] = Field.Of(true),
            ["exchange_exchange_bindings"] = Field.Of(true),
            ["basic.nack"] = Field.Of(true),
            ["consumer_cancel_notify"] = Field.Of(true),
            ["connection.blocked"] = Field.Of(true),
            ["authentication_failure_close"] = Field.Of(true),
            ["per_consumer_qos"] = Field.Of(true),
            ["direct_reply_to"] = Field.Of(true),
        }),
    };

    private Method _expected = Method.ConnectionStartOk;
    private GatewayCaller _caller;
    private IDisposable? _counted;
    private string? _user;
    private int _channelsMax;

    /// <summary>Null until the connection is open.</summary>
    public ClientLease? Lease { get; private set; }

    /// <summary>Null until the connection is open.</summary>
    public ChannelTable? Channels { get; private set; }

    /// <summary>An encoded field table.</summary>
    public ReadOnlyMemory<byte> ClientProperties { get; private set; }

    /// <summary>The client property connection_name, or empty.</summary>
    public string ClientName { get; private set; } = "";

    /// <summary>The client properties product and version.</summary>
    public string Software { get; private set; } = "";

    private ReadOnlySpan<byte> Mechanisms =>
        certificate is null ? "PLAIN AMQPLAIN ANONYMOUS"u8 : "PLAIN AMQPLAIN ANONYMOUS EXTERNAL"u8;

    public void Start() => connection.Send(
        0,
        Method.ConnectionStart,
        writer => writer.Octet(0).Octet(9).Table(ServerProperties).LongBytes(Mechanisms).LongBytes("en_US"u8));

    /// <summary>Returns the channel table when the method opens the connection.</summary>
    public async Task<ChannelTable?> HandleAsync(Method method, FieldReader reader)
    {
        switch (method == _expected ? method : throw new AmqpException(ReplyCode.CommandInvalid, $"expected {_expected} on channel 0, got {method}"))
        {
            case Method.ConnectionStartOk:
                ReadClientProperties(reader.Table());
                var (mechanism, response) = (reader.Text(), reader.LongBytes());

                // RabbitMQ ignores the response of EXTERNAL too.
                var external = mechanism == "EXTERNAL" ? certificate : null;
                (_user, var secret) = external is null ? ReadCredentials(mechanism, response) : (external.User, null);
                _caller = await LogInAsync(secret, external);
                connection.User = _caller.Session.User == SecurityNames.Anonymous ? _user ?? "" : _caller.Session.User;
                connection.Send(0, Method.ConnectionTune, writer => writer.Short(connection.Options.ChannelsMax).Long(Frame.BytesMax).Short(HeartbeatSeconds));
                _expected = Method.ConnectionTuneOk;
                return null;
            case Method.ConnectionTuneOk:
                _channelsMax = Negotiate("channel_max", reader.Short(), 1, connection.Options.ChannelsMax);
                connection.FrameBytesMax = Negotiate("frame_max", reader.Long(), Frame.BytesMin, Frame.BytesMax);
                (connection.HeartbeatSeconds, _expected) = (reader.Short(), Method.ConnectionOpen);
                return null;
            case Method.ConnectionOpen:
                var name = reader.Text() is { Length: > 0 } given ? given : "/";
                _counted = CountConnection();
                Lease = await gateway.Callers.RentAsync(_caller, connection.Closing);
                connection.Send(0, Method.ConnectionOpenOk, static writer => writer.Text(""));
                _expected = Method.ConnectionUpdateSecret;
                var host = new VirtualHost(name, Lease, gateway.Broker, gateway.Topology);
                return Channels = new(connection, host, _channelsMax);
            default:
                if (await LogInAsync(Encoding.UTF8.GetString(reader.LongBytes().Span)) != _caller)
                {
                    throw new AmqpException(ReplyCode.NotImplemented, "a connection cannot change its credentials; reconnect with the new ones");
                }

                connection.Send(0, Method.ConnectionUpdateSecretOk);
                return null;
        }
    }

    /// <summary>Takes the connection out of its user's quota.</summary>
    public void ReleaseQuota() => _counted?.Dispose();

    public void Dispose()
    {
        ReleaseQuota();
        Lease?.Dispose();
    }

    private static (string? User, string? Secret) ReadCredentials(string mechanism, ReadOnlyMemory<byte> response) => mechanism switch
    {
        "PLAIN" when Encoding.UTF8.GetString(response.Span).Split('\0', 4) is [var actAs, var user, var secret] && (actAs.Length == 0 || actAs == user) => (user, secret),
        "AMQPLAIN" when FieldTable.Decode(response) is var table => (table.Find("LOGIN").Text, table.Find("PASSWORD").Text),
        "ANONYMOUS" => (null, null),
        _ => throw new AmqpException(ReplyCode.AccessRefused, "unsupported authentication mechanism or malformed response"),
    };

    private static int Negotiate(string name, int value, int min, int max) => value == 0 ? max
        : value >= min && value <= max ? value : throw new AmqpException(ReplyCode.NotAllowed, $"negotiated {name} = {(uint)value} is not from {min} to {max}");

    private void ReadClientProperties(FieldTable properties)
    {
        var capabilities = properties.Find("capabilities").Table;
        ClientProperties = KeptTable.Copy(properties);
        ClientName = properties.Find("connection_name").Text ?? "";
        Software = $"{properties.Find("product").Text} {properties.Find("version").Text}".Trim();
        connection.WantsCancels = capabilities?.Find("consumer_cancel_notify").Boolean == true;
        connection.Blocking.IsReported = capabilities?.Find("connection.blocked").Boolean == true;

        // Celery and kombu expect the specification's basic.qos from every server that is not named RabbitMQ.
        connection.SharesPrefetch = properties.Find("product").Text == "py-amqp";
    }

    /// <summary>Refuses as RabbitMQ does at a user's max-connections: 530 in reply to connection.open.</summary>
    private IDisposable CountConnection()
    {
        try
        {
            return gateway.Broker.CountConnection(_caller.Session.User);
        }
        catch (ClusterLogException error)
        {
            throw new AmqpException(ReplyCode.NotAllowed, $"connection refused: {error.Message}");
        }
    }

    private async Task<GatewayCaller> LogInAsync(string? secret, CertificateLogin? external = null)
    {
        if (!gateway.Broker.IsServing)
        {
            throw new AmqpException(ReplyCode.ConnectionForced, "the broker is starting or stopping");
        }

        try
        {
            if (external is not null)
            {
                return await gateway.Callers.LogInAsync(address, external, connection.Closing);
            }

            return secret is null ? gateway.Callers.Anonymous(address) : await gateway.Callers.LogInAsync(address, _user is "" ? null : _user, secret, connection.Closing);
        }
        catch (ClusterLogException error) when (!error.IsTransient)
        {
            throw new AmqpException(ReplyCode.AccessRefused, error.Message);
        }
    }
}
