using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Provisioning;

/// <summary>A mistake in a definition, or a change that the cluster cannot make.</summary>
/// <param name="File">The file's name as it was given. Empty for a declaration in code.</param>
/// <param name="Line">The line, from 1. It is 0 if the error is not about one place in a file.</param>
/// <param name="Column">The column, from 1, or 0 if <paramref name="Line"/> is 0.</param>
/// <param name="Message">What is wrong.</param>
public sealed record DefinitionError(string File, int Line, int Column, string Message)
{
    /// <summary>Returns <c>FILE:LINE:COLUMN: message</c>, with control characters escaped.</summary>
    public override string ToString() => PrintableText.Escape(
        File.Length == 0 ? Message : Line == 0 ? $"{File}: {Message}" : $"{File}:{Line}:{Column}: {Message}");
}
