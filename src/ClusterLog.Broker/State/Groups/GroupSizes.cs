using System.Text;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// How much parts of a coordinator's state take in <see cref="GroupTableCodec"/>, at most, without their texts. The whole must fit
/// into one message to a replica that begins with it.
/// </summary>
internal static class GroupSizes
{
    public const int Group = 80;

    public const int Member = 80;

    public const int Topic = 40;

    public const int Partition = 48;

    private const int TextHeader = 5;

    public static long Of(string text) => TextHeader + Encoding.UTF8.GetByteCount(text);

    public static long Of(MemberInfo info)
    {
        var size = Member + Of(info.Id) + Of(info.InstanceId) + Of(info.ClientName) + Of(info.Host) + Of(info.Rack)
            + Of(info.Subscription.Pattern) + (info.Kafka?.SizeBytes ?? 0);
        foreach (var topic in info.Subscription.Topics)
        {
            size += Of(topic);
        }

        return size;
    }
}
