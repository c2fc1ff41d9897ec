using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>A connection to a broker that has shaken hands, and whose calls allocate nothing: its socket is never used asynchronously.</summary>
internal sealed class BlockingConnection : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = 60_000 };
    private readonly byte[] _response = new byte[1 << 20];

    public BlockingConnection(IPEndPoint broker)
    {
        _socket.Connect(broker);
        Ask(RawFrames.Of(1, RawFrames.Handshake));
    }

    /// <summary>Gives the length of the answer.</summary>
    public int Ask(byte[] request)
    {
        Send(request);
        return ReceiveResponse();
    }

    public void Send(byte[] request) => _socket.Send(request);

    /// <summary>Gives the length of the next answer.</summary>
    public int ReceiveResponse()
    {
        Receive(FrameReader.PrefixBytes);
        var length = BinaryPrimitives.ReadInt32LittleEndian(_response);
        Receive(length);
        return length;
    }

    public void Dispose() => _socket.Dispose();

    private void Receive(int bytes)
    {
        for (var received = 0; received < bytes;)
        {
            var more = _socket.Receive(_response, received, bytes - received, SocketFlags.None);
            received += more > 0 ? more : throw new EndOfStreamException("The broker has closed the connection.");
        }
    }
}
