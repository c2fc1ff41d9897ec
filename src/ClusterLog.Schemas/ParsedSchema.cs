using System.Buffers;
using System.Text.Json;

namespace ClusterLog.Schemas;

/// <summary>
/// A valid schema with its references resolved. Immutable and thread safe. Each format has a subclass with a static
/// <c>Parse(string text, IReadOnlyList&lt;ReferencedSchema&gt; references)</c>, which throws only
/// <see cref="SchemaException"/> and never reads a file or the network.
/// </summary>
/// <remarks>
/// A payload is what follows the schema id in a key or value. For Protobuf, it starts with the message indexes.
/// </remarks>
internal abstract class ParsedSchema
{
    /// <summary>
    /// The text to store and serve. Schemas that differ only in whitespace have the same text, and parsing it gives
    /// the same text again.
    /// </summary>
    public abstract string Text { get; }

    /// <summary>Like <see cref="Text"/>, but also without differences that have no meaning, such as key order.</summary>
    public abstract string NormalizedText { get; }

    /// <summary>Why it cannot be registered as a new version, although it may be stored already. Or null.</summary>
    public string? RegistrationProblem { get; protected init; }

    /// <summary>The text in one of the REST API's output formats. An unknown format gives <see cref="Text"/>.</summary>
    public virtual string Format(string format) => Text;

    /// <summary>
    /// Returns the reasons why a reader with this schema cannot read all data written with another schema of the same
    /// format. Each names the field. Empty if it can.
    /// </summary>
    public abstract IReadOnlyList<string> FindReadProblems(ParsedSchema writer);

    /// <summary>The full name of the payload's type, for subjects that are named by it; null if it has none.</summary>
    public virtual string? FindRecordName(ReadOnlySpan<byte> payload) => null;

    /// <summary>Returns null for a valid payload, or the reason with the field's path. Never throws.</summary>
    public abstract string? Validate(ReadOnlySpan<byte> payload);

    /// <summary>Writes a payload as one JSON value.</summary>
    /// <exception cref="SchemaException">The payload is invalid. The message names the field.</exception>
    public abstract void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter output);

    /// <summary>Writes the payload for a JSON value. It accepts everything that <see cref="Decode"/> writes.</summary>
    /// <param name="messageName">The Protobuf message, or null for the first. Other formats ignore it.</param>
    /// <exception cref="SchemaException">The value does not match. The message names the field.</exception>
    public abstract void Encode(JsonElement value, string? messageName, IBufferWriter<byte> output);
}
