using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Messages;

/// <summary>An attribute of an SQS or SNS message. Its type is String, Number or Binary, with an optional label after a dot.</summary>
internal sealed record MessageAttribute(string Name, string Type, ReadOnlyMemory<byte> Value)
{
    public bool IsBinary => Type.StartsWith("Binary", StringComparison.Ordinal);

    public string Text => IsBinary ? Convert.ToBase64String(Value.Span) : Encoding.UTF8.GetString(Value.Span);

    public double? Number => Type.StartsWith("Number", StringComparison.Ordinal)
        && double.TryParse(Value.Span, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) ? number : null;

    public int Bytes => Name.Length + Type.Length + Value.Length;

    public static List<MessageAttribute> ReadAll(Parameters map, int countMax, bool isSns = false) =>
        map.Members() is var members && members.Count <= countMax
        ? members.ConvertAll<MessageAttribute>(isSns ? static one => Read(one, true) : static one => Read(one, false))
        : throw AwsException.Invalid($"Number of message attributes [{members.Count}] exceeds the allowed maximum [{countMax}].");

    public static bool IsType(string type) => type.Length <= 256 && type.Split('.', 2)[0] is "String" or "Number" or "Binary" && MessageText.IsValid(Encoding.UTF8.GetBytes(type));

    /// <summary>The digest that SDKs verify, or null without attributes.</summary>
    public static string? Md5(IReadOnlyList<MessageAttribute> attributes)
    {
        if (attributes.Count == 0)
        {
            return null;
        }

        var buffer = new ArrayBufferWriter<byte>();
        foreach (var attribute in attributes.OrderBy(static one => one.Name, StringComparer.Ordinal))
        {
            Append(Encoding.UTF8.GetBytes(attribute.Name));
            Append(Encoding.UTF8.GetBytes(attribute.Type));
            buffer.Write([(byte)(attribute.IsBinary ? 2 : 1)]);
            Append(attribute.Value.Span);
        }

        return MessageText.Md5(buffer.WrittenSpan);

        void Append(ReadOnlySpan<byte> bytes)
        {
            BinaryPrimitives.WriteInt32BigEndian(buffer.GetSpan(sizeof(int)), bytes.Length);
            buffer.Advance(sizeof(int));
            buffer.Write(bytes);
        }
    }

    // SNS defines attributes of its own for SMS and mobile push, which topics pass on like any other.
    private static bool IsReserved(string name, bool isSns) =>
        name.StartsWith("amazon.", StringComparison.OrdinalIgnoreCase)
        || (name.StartsWith("aws.", StringComparison.OrdinalIgnoreCase)
            && !(isSns && name.Split('.') is ["AWS", "SNS" or "MM", _, ..]));

    private static MessageAttribute Read(Parameters input, bool isSns)
    {
        var (name, type) = (input.Name, input.Only("DataType", "StringValue", "BinaryValue", "StringListValues", "BinaryListValues")["DataType"].Text ?? "");
        if (name.Length > 256 || !name.Split('.').All(static part => MessageText.IsName(part, 256)))
        {
            throw AwsException.Invalid(
                $"The message attribute name '{name}' is invalid. Attribute name can contain A-Z, a-z, 0-9, underscore (_), hyphen (-), and period (.) characters.");
        }

        var isBinary = type.StartsWith("Binary", StringComparison.Ordinal);
        var value = isBinary ? input["BinaryValue"].Bytes
            : isSns ? Encoding.UTF8.GetBytes(input["StringValue"].Text ?? "")
            : MessageText.Encode(input["StringValue"].Text ?? "");
        var attribute = new MessageAttribute(name, type, value);
        var problem = !IsType(type) ? "has an invalid message attribute type, the set of supported type prefixes is Binary, Number, and String"
            : IsReserved(name, isSns) ? "has a reserved prefix"
            : input["StringListValues"].Items().Count + input["BinaryListValues"].Items().Count > 0 ? "has list values, which are not supported"
            : attribute.Value.IsEmpty || input[isBinary ? "StringValue" : "BinaryValue"].Text is [_, ..] ? $"must contain one non-empty value of type '{type}'"
            : type[0] == 'N' && attribute.Number is null ? "is not a number"
            : null;
        return problem is null ? attribute : throw AwsException.Invalid($"The message attribute '{name}' {problem}.");
    }
}
