using MessagePack;
using MessagePack.Formatters;
using MessagePack.Resolvers;

namespace ClusterLog.Client.Serializing;

/// <summary>
/// Resolves types without MessagePack attributes. The library handles a non-public type, such as a record declared in Program.cs, only
/// with the resolver that also serializes private members, so that one is used for non-public types only.
/// </summary>
internal sealed class PlainTypeResolver : IFormatterResolver
{
    public static MessagePackSerializerOptions Options { get; } = new(new PlainTypeResolver());

    public IMessagePackFormatter<T>? GetFormatter<T>() => Cache<T>.Resolver.GetFormatter<T>();

    private static class Cache<T>
    {
        public static readonly IFormatterResolver Resolver =
            typeof(T).IsVisible ? ContractlessStandardResolver.Instance : ContractlessStandardResolverAllowPrivate.Instance;
    }
}
