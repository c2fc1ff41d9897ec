using System.CommandLine;
using System.Globalization;

namespace ClusterLog.Cli.Commands;

/// <summary>Arguments that are whole numbers of 0 or more.</summary>
internal static class NumberArgument
{
    /// <summary>Makes the argument.</summary>
    public static Argument<long> Create(string name, string description) => new(name)
    {
        Description = description,
        HelpName = name,
        CustomParser = static result => Options.Read(result, "a whole number, 0 or more", static (string text, out long value) =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value)),
    };
}
