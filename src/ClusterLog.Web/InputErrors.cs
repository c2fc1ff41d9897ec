using System.Text.Json;

namespace ClusterLog.Web;

/// <summary>Words the runtime's exceptions about user input for the API and the console.</summary>
internal static class InputErrors
{
    /// <summary>The message, without the .NET parameter that the runtime appends.</summary>
    public static string MessageOf(ArgumentException error)
    {
        var suffix = error.Message.LastIndexOf($" (Parameter '{error.ParamName}')", StringComparison.Ordinal);
        var message = suffix < 0 ? error.Message : error.Message[..suffix];

        // The runtime's range checks say "priority ('40') must be ...".
        return error is ArgumentOutOfRangeException { ActualValue: { } value }
            && message.Split($" ('{value}')", 2) is [var name, var rule]
                ? $"{name}{rule.Replace("'", "", StringComparison.Ordinal).TrimEnd('.')}; found {value}."
                : message;
    }

    /// <summary>Ends a sentence about malformed JSON with its position and the usual causes.</summary>
    public static string LocationOf(JsonException error) =>
        $" at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}. "
        + "Check for a missing quote or bracket, a trailing comma, a comment, or too deep nesting.";
}
