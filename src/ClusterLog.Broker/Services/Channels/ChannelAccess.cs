using System.Text;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services.Channels;

/// <summary>The rights on channels. A pattern needs the right on every name that starts as it does.</summary>
internal static class ChannelAccess
{
    public static void Require(ServiceRequest request, ChannelKey key, AclOperation operation)
    {
        var (name, isPrefix) = ScopeOf(key);
        var refusal = isPrefix
            ? request.Access.RefusePrefix(AclResourceType.Channel, name, operation)
            : request.Access.Refuse(AclResourceType.Channel, name, operation);
        if (refusal is not null)
        {
            throw refusal;
        }
    }

    public static bool CanSee(ServiceRequest request, ChannelKey key) => ScopeOf(key) switch
    {
        (var prefix, true) => request.Access.CanSeePrefix(AclResourceType.Channel, prefix),
        (var name, false) => request.Access.CanSee(AclResourceType.Channel, name),
    };

    private static (string Name, bool IsPrefix) ScopeOf(ChannelKey key)
    {
        var prefix = key.Kind == ChannelKind.Pattern ? ChannelGlob.PrefixOf(key.Name.Span) : key.Name.Span;
        var (text, isPrefix) = (Encoding.UTF8.GetString(prefix), prefix.Length < key.Name.Length);

        // A wildcard in the middle of a character can complete it to one that is denied.
        return (isPrefix ? text.TrimEnd('\uFFFD') : text, isPrefix);
    }
}
