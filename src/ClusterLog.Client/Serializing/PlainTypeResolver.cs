using System.Diagnostics.CodeAnalysis;
using MessagePack;
using MessagePack.Formatters;
using MessagePack.Resolvers;

namespace ClusterLog.Client.Serializing;

/// <summary>
/// Resolves types without MessagePack attributes. The library handles a non-public type, such as a record declared in Program.cs, only
/// with the resolver that also serializes private members, so that one is used for non-public types only.
/// </summary>
[RequiresUnreferencedCode(Serializers.NeedsReflection)]
internal sealed class PlainTypeResolver(bool checks) : IFormatterResolver
{
    public static MessagePackSerializerOptions Options { get; } = new(new PlainTypeResolver(checks: true));

    public static MessagePackSerializerOptions Unchecked { get; } = new(new PlainTypeResolver(checks: false));

    public IMessagePackFormatter<T>? GetFormatter<T>() => checks ? Cache<T>.Checked : Cache<T>.Plain;

    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    private static class Cache<T>
    {
        public static IMessagePackFormatter<T>? Plain => typeof(T).IsVisible
            ? ContractlessStandardResolver.Instance.GetFormatter<T>()
            : ContractlessStandardResolverAllowPrivate.Instance.GetFormatter<T>();

        public static IMessagePackFormatter<T>? Checked => field ??= Check(Plain);

        private static IMessagePackFormatter<T>? Check(IMessagePackFormatter<T>? formatter)
        {
            if (formatter is null)
            {
                return null;
            }

            // The library generates a formatter for each of the application's types. An abstract one is a union.
            if (formatter.GetType().Assembly.IsDynamic)
            {
                return typeof(T).IsAbstract ? formatter : new CheckedFormatter<T>(formatter);
            }

            var isOfLibrary = formatter.GetType().Assembly == typeof(MessagePackSerializer).Assembly;
            return isOfLibrary && CheckedItems<T>.IsNeeded ? new CheckedItems<T>(formatter) : formatter;
        }
    }
}
