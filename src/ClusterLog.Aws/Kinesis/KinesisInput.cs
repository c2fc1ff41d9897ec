using System.Globalization;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Reads the kinds of parameters that several Kinesis actions have.</summary>
internal static class KinesisInput
{
    private const int NameLengthMax = 128;

    /// <summary>The name of a new stream or consumer.</summary>
    public static string NewName(this Parameters value) =>
        value.Required is { Length: <= NameLengthMax } name
        && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-')
            ? name
            : throw KinesisErrors.Constraint(value.Name, $"have 1 to {NameLengthMax} characters of [a-zA-Z0-9_.-]");

    /// <summary>Null if absent.</summary>
    public static string? OneOf(this Parameters value, params ReadOnlySpan<string> choices) =>
        value.Text is not { } text ? null
        : choices.Contains(text) ? text
        : throw KinesisErrors.Constraint(value.Name, $"satisfy enum value set: [{string.Join(", ", choices)}]");

    public static int RequiredNumber(this Parameters value, int min, int max) =>
        value.Number(min, max) ?? throw AwsException.Missing(value.Name);

    /// <summary>A page size. Kinesis accepts up to 10,000, and returns at most <paramref name="max"/>.</summary>
    public static int PageSize(this Parameters value, int max) => Math.Min(value.Number(1, 10_000) ?? max, max);

    /// <summary>Unix milliseconds. Requests have seconds, except that CBOR's integers are milliseconds.</summary>
    public static long Milliseconds(this Parameters value, AwsRequest request)
    {
        if (!value.IsPresent)
        {
            throw KinesisErrors.Invalid($"{value.Name} is required.");
        }

        var text = value.Literal;
        var scale = request.IsCbor && !text.Contains('.', StringComparison.Ordinal) ? 1 : 1000;
        return decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && Math.Abs(number) <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() / scale
            ? Math.Max(0, (long)decimal.Round(number * scale))
            : throw KinesisErrors.Invalid($"{value.Name} must be a time before the year 10000.");
    }

    /// <summary>Call it when the request is known to be valid and authorized.</summary>
    public static void StopIfDryRun(this Parameters input)
    {
        if (input["DryRun"].Flag())
        {
            throw new AwsException("DryRunOperationException", "The request would have succeeded, but DryRun is set.");
        }
    }
}
