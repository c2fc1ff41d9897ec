using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>A key, and the name of the topic that stores it.</summary>
internal sealed record StreamKey(string Name, string Topic)
{
    /// <summary>Reads a key, and checks a right on it, so that a denial does not show whether it exists.</summary>
    public static StreamKey Read(RedisSession session, Arguments arguments, int index, AclOperation operation)
    {
        var name = StreamNames.Read(arguments, index);
        var key = new StreamKey(name, QueueNames.Of(name));
        session.Names.Add(key.Topic, name);
        session.Authorize(AclResourceType.Topic, key.Topic, operation);
        return key;
    }
}
