using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`--header NAME=VALUE` or `NAME:VALUE`, once for each header.</summary>
internal static class HeaderOption
{
    /// <summary>Builds the option.</summary>
    public static Option<List<RecordHeader>?> Create() => new("--header", "-H")
    {
        Description = "Add a header to every record; repeatable. NAME:VALUE works too",
        HelpName = "NAME=VALUE",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = Read,
    };

    private static List<RecordHeader>? Read(ArgumentResult result)
    {
        var headers = new List<RecordHeader>();
        foreach (var token in result.Tokens)
        {
            if (token.Value.Split(['=', ':'], 2) is not [{ Length: > 0 } name, var value])
            {
                result.AddError(
                    $"--header must be NAME=VALUE or NAME:VALUE; found '{PrintableText.Shorten(token.Value)}'.");
                return null;
            }

            if (headers.Exists(header => header.Name == name))
            {
                result.AddError($"--header sets '{PrintableText.Shorten(name)}' twice; header names must be unique.");
                return null;
            }

            // In "Name: value", as in HTTP, the space is not part of the value.
            headers.Add(RecordHeader.Text(name, token.Value[name.Length] == ':' ? value.TrimStart(' ') : value));
        }

        return headers;
    }
}
