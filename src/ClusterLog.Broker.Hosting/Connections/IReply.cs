using System.Buffers;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>A response that waits to be written.</summary>
internal interface IReply
{
    /// <summary>Whether it is written in pieces, so that the transport never buffers a copy of all of it.</summary>
    bool IsLarge => false;

    /// <summary>Whether the next call of <see cref="Write"/> answers the other reply too, in the same frame.</summary>
    bool TryInclude(IReply other) => false;

    void Write(IBufferWriter<byte> output, FrameBuffer scratch);

    /// <summary>Called once, when it is sent or dropped. Releases its memory and its place in the window.</summary>
    void Leave(RequestWindow window);
}
