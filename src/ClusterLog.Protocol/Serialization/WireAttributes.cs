namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// Generates the codec of a partial record. The record is an array of its constructor's parameters, then of its
/// marked properties in source order. Readers skip trailing fields that they do not know.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
internal sealed class WireRecordAttribute : Attribute
{
    /// <summary>Whether unknown trailing fields are rejected instead of skipped.</summary>
    public bool Exact { get; set; }
}

/// <summary>Sets a field's options, or makes a property a required field.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
internal class WireFieldAttribute : Attribute
{
    /// <summary>The lowest integer that readers accept. In a list, it applies to each element.</summary>
    public long Min { get; set; }

    /// <summary>The highest integer that readers accept.</summary>
    public long Max { get; set; }

    /// <summary>Whether readers reject a number that the enum does not define. By default they keep it.</summary>
    public bool Defined { get; set; }

    /// <summary>The integer type of an enum on the wire, if that is not its underlying type.</summary>
    public Type? As { get; set; }

    /// <summary>
    /// Whether the value's fields are elements of the enclosing array, instead of a nested array. In a list, it applies
    /// to each element.
    /// </summary>
    public bool Inline { get; set; }

    /// <summary>Whether a string is read through the <see cref="NameCache"/>, which avoids allocating it.</summary>
    public bool Interned { get; set; }

    /// <summary>Whether bytes are written with <see cref="WireWriter.WriteBinaryZeroCopy"/>.</summary>
    public bool ZeroCopy { get; set; }
}

/// <summary>
/// A field that was appended to a format. It is written only if it or a later field differs from its default, which
/// is the parameter's default or the property's initializer. Readers use that default if the field is absent.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
internal sealed class WireOptionalAttribute : WireFieldAttribute
{
    /// <summary>Whether it forms a group with the field before it. A group is written and read whole.</summary>
    public bool WithPrevious { get; set; }

    /// <summary>A boolean property that replaces the comparison with the defaults, for the whole group.</summary>
    public string? When { get; set; }

    /// <summary>How null is encoded.</summary>
    public NullField IfNull { get; set; }
}

/// <summary>How an optional field encodes null.</summary>
internal enum NullField
{
    /// <summary>The field is absent, and readers reject nil. Only the last field can use this.</summary>
    Omit = 0,

    /// <summary>The field is nil if a later one is written, and readers accept nil.</summary>
    WriteNil = 1,

    /// <summary>The field and all later ones are absent, and readers reject nil.</summary>
    OmitRest = 2,
}

/// <summary>Leaves a property out of the format.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
internal sealed class WireIgnoreAttribute : Attribute;

/// <summary>
/// Encodes a field, or every field of a type, as one value with the hand-written static methods
/// <c>Read(ref WireReader)</c> and <c>Write(ref WireWriter, T)</c>. A field's methods can take earlier fields as
/// further parameters of the same name. <c>Write</c> can also be an instance method of the value.
/// </summary>
[AttributeUsage(
    AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Class | AttributeTargets.Struct
        | AttributeTargets.Interface,
    Inherited = false)]
internal sealed class WireCodecAttribute(Type codec) : Attribute
{
    /// <summary>The type that has the methods.</summary>
    public Type Codec => codec;

    /// <summary>The name of the read method, if it is not Read.</summary>
    public string? Read { get; set; }

    /// <summary>The name of the write method, if it is not Write.</summary>
    public string? Write { get; set; }

    /// <summary>The value's type in the protocol reference, such as "str".</summary>
    public string? WireName { get; set; }
}
