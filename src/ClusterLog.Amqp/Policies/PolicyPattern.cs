using System.Text.RegularExpressions;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Amqp.Policies;

/// <summary>Reads the PCRE patterns of policies. They backtrack, as lookaheads need, within a time limit.</summary>
internal static partial class PolicyPattern
{
    public const int LengthMax = 4_096;

    private static readonly TimeSpan MatchTimeMax = TimeSpan.FromMilliseconds(100);

    /// <exception cref="AmqpException">It is invalid, or has another meaning in RabbitMQ.</exception>
    public static BoundedRegex Parse(string pattern)
    {
        if (pattern.Length > LengthMax)
        {
            throw AmqpException.Precondition($"'pattern' can have at most {LengthMax} characters");
        }

        if (PosixClass().IsMatch(pattern))
        {
            throw AmqpException.Precondition("'pattern' has a POSIX class; write a range such as [a-z] instead");
        }

        try
        {
            // PCRE allows an escaped underscore, and .NET does not.
            var translated = Escape().Replace(pattern, static one => one.Value == @"\_" ? "_" : one.Value);
            return new(translated, RegexOptions.None, MatchTimeMax);
        }
        catch (RegexParseException error)
        {
            throw AmqpException.Precondition(
                $"'pattern' is not a supported regular expression: {error.Error} at offset {error.Offset}");
        }
    }

    [GeneratedRegex(@"\[:\^?[a-z]+:\]")]
    private static partial Regex PosixClass();

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escape();
}
