using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>
/// Serves HTTP/2 with prior knowledge beside HTTP/1.1 on a port without TLS. Kestrel 10 chooses between them only by
/// ALPN, so this middleware looks for the connection preface.
/// </summary>
internal static class CleartextHttp2
{
    /// <summary>Kestrel reads a connection's protocols from this feature, which has no public type.</summary>
    private static readonly Type? Feature = typeof(KestrelServerOptions).Assembly
        .GetType("Microsoft.AspNetCore.Server.Kestrel.Core.Internal.HttpProtocolsFeature");

    private static ReadOnlySpan<byte> PrefaceStart => "PRI "u8;

    /// <summary>Call it after TLS is set up.</summary>
    /// <param name="wait">A client that stays silent for so long is taken to speak HTTP/1.1.</param>
    public static void Use(ListenOptions listen, TimeSpan wait, TimeProvider time) =>
        listen.Use(next => async connection =>
        {
            if (Feature is not null
                && connection.Features.Get<ITlsHandshakeFeature>() is null
                && await HasPrefaceAsync(connection, wait, time))
            {
                connection.Features[Feature] = Activator.CreateInstance(Feature, HttpProtocols.Http2);
            }

            await next(connection);
        });

    private static async Task<bool> HasPrefaceAsync(ConnectionContext connection, TimeSpan wait, TimeProvider time)
    {
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested;
        using var timeout = new CancellationTokenSource(wait, time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping ?? default);
        try
        {
            var input = connection.Transport.Input;
            var buffer = (await input.ReadAtLeastAsync(PrefaceStart.Length, waiting.Token)).Buffer;
            var hasPreface = new SequenceReader<byte>(buffer).IsNext(PrefaceStart);
            input.AdvanceTo(buffer.Start);
            return hasPreface;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // Kestrel's next read meets the same failure, or applies its own timeouts.
            return false;
        }
    }
}
