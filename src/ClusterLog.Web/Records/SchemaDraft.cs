using System.Globalization;
using ClusterLog.Client.Administration;

namespace ClusterLog.Web.Records;

/// <summary>The form fields that choose the schema of a key or value.</summary>
internal sealed record SchemaDraft
{
    public string Subject { get; set; } = "";

    /// <summary>Empty for the latest.</summary>
    public string Version { get; set; } = "";

    /// <summary>The Protobuf message; empty for the first.</summary>
    public string Message { get; set; } = "";

    /// <exception cref="ArgumentException">A field is invalid.</exception>
    public SchemaChoice ToChoice(string label) => new(
        Subject.Length > 0 ? Subject : throw new ArgumentException($"{label} needs a subject."),
        string.IsNullOrWhiteSpace(Version) ? null
            : int.TryParse(Version, CultureInfo.InvariantCulture, out var version) && version > 0 ? version
            : throw new ArgumentException($"{label}'s version must be a whole number, 1 or more."),
        string.IsNullOrWhiteSpace(Message) ? null : Message.Trim());
}
