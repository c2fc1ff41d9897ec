using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds participants to a transaction. The first request opens it.</summary>
/// <remarks>
/// <code>
/// id          str                       the transactional id
/// producerId  i64
/// epoch       int
/// written     array of TopicPartitions  will get records
/// acked       array of TopicPartitions  will get acks
/// groups      array of str              will get offsets
/// </code>
/// </remarks>
internal sealed record AddToTransactionRequest(
    string Id,
    long ProducerId,
    int Epoch,
    IReadOnlyList<TopicPartitions> Written,
    IReadOnlyList<TopicPartitions> Acked,
    IReadOnlyList<string> Groups)
    : IRequest<AddToTransactionRequest, AddToTransactionResponse>
{
    public static ApiKey Api => ApiKey.AddToTransaction;

    public static short Version => 1;

    public static int FieldCount => 6;

    public static AddToTransactionRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        WireList.Read<TopicPartitions>(ref reader),
        WireList.Read<TopicPartitions>(ref reader),
        WireList.ReadStrings(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(ProducerId);
        writer.Write(Epoch);
        WireList.Write(ref writer, frame, Written);
        WireList.Write(ref writer, frame, Acked);
        WireList.WriteStrings(ref writer, Groups);
    }
}
