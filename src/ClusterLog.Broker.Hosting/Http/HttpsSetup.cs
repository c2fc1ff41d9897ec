using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Protocol.Transports;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>TLS on the HTTP and gateway ports, by Kestrel's middleware. Plaintext skips it in optional mode, and gets an error in required mode.</summary>
internal static class HttpsSetup
{
    private static readonly byte[] TlsRequired =
        [.. "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\nThis port requires TLS: use https://.\n"u8];

    public static void ConfigureHttpPort(ListenOptions listen, CertificateStore? certificates, BrokerOptions options)
    {
        var tls = options.Tls;
        if (tls.HttpMode != TlsMode.Off)
        {
            Configure(listen, certificates!, tls.HttpMode, options.Limits.HandshakeTimeout, tls.Login.Http);
        }
    }

    /// <param name="hasLogin">Whether to ask for a client certificate, and add its login to the connection.</param>
    /// <param name="refusal">The answer to plaintext in required mode. Default: an HTTP error.</param>
    public static void Configure(
        ListenOptions listen,
        CertificateStore certificates,
        TlsMode mode,
        TimeSpan handshakeTimeout,
        bool hasLogin,
        byte[]? refusal = null)
    {
        ConnectionDelegate? http = null;
        listen.Use(https => async connection =>
        {
            if (await DetectTlsAsync(connection, handshakeTimeout) is { } isTls)
            {
                await (isTls ? https(connection)
                    : mode == TlsMode.Optional ? http!(connection)
                    : connection.Transport.Output.WriteAsync(refusal ?? TlsRequired).AsTask());
            }
        });
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = handshakeTimeout,
            OnConnection = async context =>
            {
                // Sign on the thread pool, not on a socket thread.
                await Task.Yield();
                return TlsStream.CreateServerOptions(
                    certificates.ForClients,
                    hasLogin ? client => context.Connection.Features.Set(certificates.Logins.Map(client)) : null);
            },
        });
        listen.Use(next => http = next);
    }

    /// <summary>Null if the client leaves or stays silent.</summary>
    private static async Task<bool?> DetectTlsAsync(ConnectionContext connection, TimeSpan handshakeTimeout)
    {
        using var timeout = new CancellationTokenSource(handshakeTimeout);
        try
        {
            var buffer = (await connection.Transport.Input.ReadAtLeastAsync(TlsRecord.PrefixBytes, timeout.Token)).Buffer;
            bool? isTls = buffer.Length < TlsRecord.PrefixBytes ? null : TlsRecord.IsStart(buffer);
            connection.Transport.Input.AdvanceTo(buffer.Start);
            return isTls;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
