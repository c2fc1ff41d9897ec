using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators;

/// <summary>The compile errors for records and APIs, CLG001 to CLG019.</summary>
internal static class Errors
{
    public static readonly DiagnosticDescriptor NotPartial = Create(
        "CLG001", "The type cannot be extended", "'{0}' must be partial, and neither nested nor generic");

    public static readonly DiagnosticDescriptor NoConstructor = Create(
        "CLG002", "No usable constructor", "'{0}' needs a constructor whose parameters are all properties");

    public static readonly DiagnosticDescriptor UnsupportedType = Create(
        "CLG003",
        "Unsupported field type",
        "Field '{0}' uses '{1}', which has no wire format. Mark that type [WireRecord], or use [WireCodec].");

    public static readonly DiagnosticDescriptor UnmarkedProperty = Create(
        "CLG004",
        "Unmarked property",
        "Mark property '{0}' [WireOptional] to append it to the format, or [WireIgnore] to leave it out");

    public static readonly DiagnosticDescriptor RequiredAfterOptional = Create(
        "CLG005",
        "Required field after an optional one",
        "Field '{0}' follows an optional field, so it must be optional");

    public static readonly DiagnosticDescriptor UnsupportedDefault = Create(
        "CLG006",
        "Unsupported default value",
        "The default of optional field '{0}' must be a constant, [], or a static field or property");

    public static readonly DiagnosticDescriptor AmbiguousNull = Create(
        "CLG007",
        "No encoding for null",
        "Optional field '{0}' can be null while another field has to be written. Set IfNull to say what happens then.");

    public static readonly DiagnosticDescriptor InvalidOption = Create(
        "CLG008", "Invalid field option", "Field '{0}' cannot use {1}: {2}");

    public static readonly DiagnosticDescriptor DuplicateApiKey = Create(
        "CLG009", "Duplicate API key", "API key {0} of {1} is already used by {2}");

    public static readonly DiagnosticDescriptor RequestName = Create(
        "CLG010", "Invalid request name", "'{0}' must be named after its API and end in 'Request'");

    public static DiagnosticDescriptor Create(string id, string title, string format) =>
        new(id, title, format, "ClusterLog.Generators", DiagnosticSeverity.Error, isEnabledByDefault: true);
}
