using ClusterLog.Protocol;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>Describes the listener of one gateway.</summary>
/// <param name="Section">The path of its settings.</param>
/// <param name="Name">Its name in messages.</param>
internal sealed record GatewayListener(
    string Section, string Name, GatewayListenerOptions Options, ConnectionProtocol Protocol)
{
    /// <summary>The frame connection.close with reply code 403.</summary>
    private static readonly byte[] AmqpTlsRequired =
    [
        1, 0, 0, 0, 0, 0, 50, 0, 10, 0, 50, 1, 147, 39,
        .. "ACCESS_REFUSED - this port requires TLS"u8, 0, 0, 0, 0, 0xCE,
    ];

    private static readonly byte[] RedisTlsRequired = [.. "-ERR This port requires TLS: use rediss://.\r\n"u8];

    /// <summary>An empty SETTINGS frame, and GOAWAY with INADEQUATE_SECURITY.</summary>
    private static readonly byte[] Http2TlsRequired =
    [
        0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 30, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 12, .. "This port requires TLS"u8,
    ];

    public bool IsOn => Options.Listen is not null;

    public HttpProtocols Http { get; init; } = HttpProtocols.Http1;

    /// <summary>Whether it asks for a client certificate.</summary>
    public bool HasCertificateLogin { get; init; }

    /// <summary>The answer to plaintext when TLS is required; null for an HTTP error.</summary>
    public byte[]? TlsRequired { get; init; }

    public static GatewayListener[] All(BrokerOptions options) =>
    [
        new("Amqp", "AMQP", options.Amqp, ConnectionProtocol.Amqp)
        {
            HasCertificateLogin = options.Tls.Login.Amqp,
            TlsRequired = AmqpTlsRequired,
        },
        new("Amqp.Management", "RabbitMQ management", options.Amqp.Management, ConnectionProtocol.Http),
        new("Aws", "AWS", options.Aws, ConnectionProtocol.Aws) { Http = HttpProtocols.Http1AndHttp2 },
        new("SchemaRegistry", "schema registry", options.SchemaRegistry, ConnectionProtocol.Http)
        {
            HasCertificateLogin = options.Tls.Login.SchemaRegistry,
        },
        new("Redis", "Redis", options.Redis, ConnectionProtocol.Redis)
        {
            HasCertificateLogin = options.Tls.Login.Redis,
            TlsRequired = RedisTlsRequired,
        },
        new("PubSub", "Google Pub/Sub", options.PubSub, ConnectionProtocol.PubSub)
        {
            Http = HttpProtocols.Http2,
            TlsRequired = Http2TlsRequired,
        },
    ];
}
