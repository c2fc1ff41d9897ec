using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Provisioning.Syntax;

/// <summary>Collects errors and warnings, so that all are reported at once. Not thread safe.</summary>
internal sealed class Diagnostics
{
    // An alias repeats the mistakes of its anchor.
    private readonly HashSet<DefinitionError> _errors = [];
    private readonly List<string> _warnings = [];

    public Diagnostics(Diagnostics? earlier = null)
    {
        _errors.UnionWith(earlier?._errors ?? []);
        _warnings.AddRange(earlier?._warnings ?? []);
    }

    public bool HasErrors => _errors.Count > 0;

    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>User text in quotes, for a message.</summary>
    public static string Quote(string text) => $"'{PrintableText.Shorten(text, 100)}'";

    /// <summary>The end of a message about an unknown word; empty if no candidate is similar.</summary>
    public static string Suggest(string text, IEnumerable<string> candidates) =>
        text.Length <= 100 && NearestText.Find(text, candidates.Append(string.Empty)) is [_, ..] nearest
            ? $"; did you mean '{nearest}'?"
            : string.Empty;

    public void Error(Location at, string message)
    {
        if (_errors.Count <= FileLimits.ErrorsMax)
        {
            _errors.Add(at.With(message));
        }
    }

    public void Warn(Location at, string message)
    {
        if (_warnings.Count < FileLimits.ErrorsMax)
        {
            _warnings.Add(at.With(message).ToString());
        }
    }

    public void Warn(string message) => Warn(new(string.Empty, 0, 0), message);

    /// <exception cref="DefinitionException">There are errors.</exception>
    public void ThrowIfAny()
    {
        if (!HasErrors)
        {
            return;
        }

        var errors = _errors.GroupBy(static error => error.File)
            .SelectMany(static file => file.OrderBy(static error => (error.Line, error.Column)))
            .Take(FileLimits.ErrorsMax)
            .ToList();
        if (_errors.Count > FileLimits.ErrorsMax)
        {
            errors.Add(new(string.Empty, 0, 0, $"only {FileLimits.ErrorsMax} errors are shown"));
        }

        throw new DefinitionException(errors);
    }
}
