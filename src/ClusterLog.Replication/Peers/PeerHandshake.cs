using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Transports;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Replication.Peers;

/// <summary>The first words on a connection: each side says who it is, the dialing one first.</summary>
internal static class PeerHandshake
{
    // A stranger may connect: until it has said who it is, it may not make us hold more than this.
    private const int FrameBytesMax = 64 * 1024;

    public const string NoHandshake = "the peer's first message is not a handshake";

    private const string WrongProtocol = "the peer does not use the broker-to-broker protocol; "
        + "check that clients connect to the client port and brokers to the peer port";

    /// <summary>Sends a Hello or a refusal.</summary>
    /// <param name="hasChecksum">Both Hellos were sent, and have checksums.</param>
    public static async Task SendAsync(
        ConnectionContext connection, object content, CancellationToken cancellationToken, bool hasChecksum = false)
    {
        using (var writer = new PeerFrameWriter(hasChecksum))
        {
            writer.Write(connection.Transport.Output, default, content);
        }

        await connection.Transport.Output.FlushAsync(cancellationToken);
    }

    /// <summary>Waits for the other side's Hello, and leaves what follows it in the input.</summary>
    /// <exception cref="PeerHandshakeException">Something else came, or the connection was closed.</exception>
    public static async Task<PeerHello> ReceiveHelloAsync(ConnectionContext connection, CancellationToken cancellationToken) =>
        await ReceiveAsync(connection, cancellationToken) switch
        {
            PeerHello hello => hello,
            PeerRefused refused => throw new PeerHandshakeException($"the peer refused this broker: {refused.Reason}"),
            _ => throw new PeerHandshakeException(NoHandshake),
        };

    /// <summary>Waits for the other side's first words, and leaves what follows them in the input.</summary>
    /// <exception cref="PeerHandshakeException">Something that cannot be read came, or the connection was closed.</exception>
    public static async Task<object> ReceiveAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        var input = connection.Transport.Input;
        while (true)
        {
            var result = await input.ReadAsync(cancellationToken);
            var buffer = result.Buffer;
            var status = FrameReader.TryReadFrame(ref buffer, FrameBytesMax, out var frame);
            if (status == FrameStatus.Complete)
            {
                return Decode(input, frame);
            }

            var isTls = TlsRecord.IsStart(result.Buffer);
            input.AdvanceTo(buffer.Start, buffer.End);
            if (status != FrameStatus.NeedMoreData)
            {
                throw new PeerHandshakeException(
                    isTls ? "the peer uses TLS, but Tls.PeerMode is off on this broker" : WrongProtocol);
            }

            if (result.IsCompleted || result.IsCanceled)
            {
                throw new PeerHandshakeException("the peer closed the connection during the handshake");
            }
        }
    }

    private static object Decode(PipeReader input, in ReadOnlySequence<byte> frame)
    {
        var content = PeerFrameReader.Read(frame, default, default, out _, out _);
        input.AdvanceTo(frame.End);
        return content ?? throw new PeerHandshakeException(WrongProtocol);
    }
}
