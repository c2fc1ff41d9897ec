using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ClusterLog.Client.Messages;

/// <summary>The names of one message class. Immutable.</summary>
internal sealed class TypeName
{
    private const int LengthMax = 255;
    private const string CloudEventHeader = "ce_specversion";

    private static readonly ConcurrentDictionary<Type, TypeName> Known = new();

    // Another instance than the constant. Consumed headers have it as their name, which tells them from a header that
    // the application has made.
    private static readonly string ConsumedHeader = new(MessageTypes.Header.AsSpan());

    private readonly IReadOnlyList<RecordHeader> _header = [];

    private TypeName(Type type)
    {
        if (type.GetCustomAttribute<MessageTypeAttribute>() is { } attribute)
        {
            var names = attribute.OldNames.Prepend(attribute.Name).Distinct();
            Accepted = [.. names.Select(name => Check(type, name) + DescribeArguments(type))];
            IsDeclared = true;
        }
        else if (IsOfApplication(type))
        {
            Accepted = [Describe(type)];
        }

        if (Name is not null)
        {
            _header = new TypeHeaders(RecordHeader.Text(MessageTypes.Header, Name));
        }
    }

    /// <summary>The name that is written; null if the class has none.</summary>
    public string? Name => Accepted.Count == 0 ? null : Accepted[0];

    /// <summary>The name, and the old ones.</summary>
    public IReadOnlyList<string> Accepted { get; } = [];

    /// <summary>Whether the class has the attribute.</summary>
    public bool IsDeclared { get; }

    public static TypeName Of(Type type) => Known.GetOrAdd(type, static type =>
    {
        // A proxy, such as one of EF Core, stands for its base class.
        var isProxy = type.Assembly.IsDynamic && type.BaseType is not null;
        return isProxy ? Of(type.BaseType!) : new TypeName(type);
    });

    public static TypeName OfValue<T>([DisallowNull] T value)
    {
        if (!typeof(T).IsValueType && value.GetType() != typeof(T))
        {
            return Of(value.GetType());
        }

        return Cache<T>.Name ??= Of(Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T));
    }

    /// <summary>The name for a header of a consumed record.</summary>
    public static string MarkConsumed(string header) => header == MessageTypes.Header ? ConsumedHeader : header;

    /// <summary>Whether a class is not .NET's own or the compiler's.</summary>
    public static bool IsOfApplication(Type type)
    {
        var isOfSystem = $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);
        return !isOfSystem && !type.IsArray && !type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
    }

    /// <summary>Returns the headers with this name.</summary>
    public IReadOnlyList<RecordHeader>? AddTo(IReadOnlyList<RecordHeader>? headers)
    {
        if (headers is null or { Count: 0 })
        {
            return Name is null ? headers : _header;
        }

        if (!IsDeclared && HasOwnType(headers))
        {
            return headers;
        }

        return [.. headers.Where(static header => header.Name != MessageTypes.Header), .. _header];
    }

    // A type that was copied from a consumed record describes that record's value, unless a CloudEvent is passed on.
    private static bool HasOwnType(IReadOnlyList<RecordHeader> headers)
    {
        var isCloudEvent = headers.Any(static header => header.Name == CloudEventHeader);
        return headers.Any(header =>
            header.Name == MessageTypes.Header && (isCloudEvent || !ReferenceEquals(header.Name, ConsumedHeader)));
    }

    private static string Check(Type type, string? name)
    {
        if (string.IsNullOrWhiteSpace(name) || name.Length > LengthMax || name.Any(char.IsControl))
        {
            throw new InvalidOperationException(
                $"A [MessageType] name of {type.Name} is invalid. Use 1 to {LengthMax} printable characters.");
        }

        return name;
    }

    // Type.FullName would include the assembly versions of generic arguments.
    private static string Describe(Type type)
    {
        if (type.IsArray)
        {
            return Describe(type.GetElementType()!) + "[]";
        }

        var parts = new Stack<string>();
        for (var part = type; part is not null; part = part.DeclaringType)
        {
            parts.Push(part.Name.Split('`')[0]);
        }

        var prefix = type.Namespace is null ? "" : type.Namespace + ".";
        return prefix + string.Join('.', parts) + DescribeArguments(type);
    }

    private static string DescribeArguments(Type type)
    {
        var names = type.GenericTypeArguments.Select(static argument => Of(argument).Name ?? Describe(argument));
        return type.IsConstructedGenericType ? $"<{string.Join(',', names)}>" : "";
    }

    private static class Cache<T>
    {
        public static TypeName? Name { get; set; }
    }
}
