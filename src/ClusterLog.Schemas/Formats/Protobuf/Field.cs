using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>A field or extension with its type resolved and the edition's features applied.</summary>
internal sealed class Field
{
    public const int NumberMax = (1 << 29) - 1;

    /// <summary>For an extension, the full name.</summary>
    public required string Name { get; init; }

    /// <summary>For an extension, the full name in brackets.</summary>
    public required string JsonName { get; init; }

    public required int Number { get; init; }

    public required FieldType Type { get; init; }

    /// <summary>The wire type of one value that is not packed.</summary>
    public required WireType Wire { get; init; }

    public MessageType? Message { get; init; }

    public EnumType? Enum { get; init; }

    /// <summary>The full name of the message that an extension extends.</summary>
    public string? Extendee { get; init; }

    /// <summary>The name of the field's oneof. The synthetic oneof of a proto3 optional field does not count.</summary>
    public string? Oneof { get; init; }

    public bool IsRepeated { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>Whether writers pack the values. Readers accept both forms.</summary>
    public bool IsPacked { get; init; }

    /// <summary>Whether zero and empty values mean that the field is not set.</summary>
    public bool HasImplicitPresence { get; init; }

    /// <summary>The position in <see cref="MessageType.Required"/>.</summary>
    public int RequiredIndex { get; set; }

    public bool IsMap => IsRepeated && Message is { IsMapEntry: true };

    public bool IsNumeric => Wire is not (WireType.LengthDelimited or WireType.StartGroup);

    public string TypeName => Message?.FullName ?? Enum?.FullName ?? Scalars.Keyword(Type);
}
