using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using ClusterLog.Client.Messages;
using ClusterLog.Client.Serializing;
using MessagePack;

namespace ClusterLog.Client.Hosting.Formats;

[RequiresUnreferencedCode(Serializers.NeedsReflection)]
[RequiresDynamicCode(Serializers.NeedsReflection)]
internal sealed class PackedFormat : MessageSerializer
{
    internal override IEnumerable<Type> DerivedTypesOf(Type type) =>
        type.GetCustomAttributes<UnionAttribute>(inherit: false).Select(static union => union.SubType).OfType<Type>();

    protected override ISerializer<T> Create<T>() => Serializers.MessagePack<T>();

    private protected override Func<ReadOnlyMemory<byte>, T> CreateReader<T>(Type named)
    {
        var serializer = For<T>();
        if (!TypeName.IsOfApplication(typeof(T)) || typeof(T).IsAssignableTo(typeof(IEnumerable)))
        {
            return serializer.Deserialize;
        }

        List<string>? members = null;
        return bytes =>
        {
            var message = serializer.Deserialize(bytes);
            if (message is not null && ListKeys(bytes) is { Count: > 0 } found)
            {
                // A type is always written with all its members.
                members ??= ListKeys(MessagePackSerializer.Serialize(message, PlainTypeResolver.Unchecked));
                if (members.Count > 0 && !found.Exists(members.Contains))
                {
                    throw new MessagePackSerializationException(
                        MemberNames.DescribeMismatch(typeof(T).Name, members, found[0]));
                }
            }

            return message;
        };
    }

    /// <summary>The text keys of a map; none for any other value.</summary>
    private static List<string> ListKeys(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessagePackReader(bytes);
        var keys = new List<string>();
        var count = reader.NextMessagePackType == MessagePackType.Map ? reader.ReadMapHeader() : 0;
        while (keys.Count < count && reader.NextMessagePackType == MessagePackType.String)
        {
            keys.Add(reader.ReadString()!);
            reader.Skip();
        }

        return keys;
    }
}
