using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Applies the section "Schema Resolution" of the Avro specification to a reader and a writer.</summary>
/// <remarks>
/// A union's branch is chosen by name and kind alone, so there is no backtracking: each reachable pair of types is
/// checked once, from a queue.
/// </remarks>
internal sealed class AvroResolution
{
    /// <summary>The most fields, symbols, aliases and branches to compare. Pairs can be quadratic in number.</summary>
    private const int StepsMax = 2_000_000;

    private readonly Queue<Pair> _pending = [];
    private readonly HashSet<(AvroType Reader, AvroType Writer)> _seen = [];
    private readonly Dictionary<AvroType, ILookup<string, AvroType>> _branchesBySimpleName = [];
    private readonly List<string> _problems = [];
    private long _steps;

    public static IReadOnlyList<string> FindProblems(AvroType reader, AvroType writer)
    {
        var resolution = new AvroResolution();
        resolution.Run(new Pair(reader, writer, null, null));
        return resolution._problems;
    }

    private void Run(Pair root)
    {
        _pending.Enqueue(root);
        while (_problems.Count < SchemaLimits.ProblemsMax && _pending.TryDequeue(out var pair))
        {
            Check(pair);
            if (++_steps > StepsMax)
            {
                Report(root, $"the schemas are too complex to compare in {StepsMax} steps");
                return;
            }
        }
    }

    private void Check(Pair pair)
    {
        var (reader, writer) = (pair.Reader, pair.Writer);
        if (writer.Kind == AvroKind.Union)
        {
            _steps += writer.Branches.Length;
            Array.ForEach(writer.Branches, branch => _pending.Enqueue(pair with { Writer = branch }));
        }
        else if (reader.Kind == AvroKind.Union)
        {
            if (FindBranch(reader, writer) is { } branch)
            {
                Check(pair with { Reader = branch });
            }
            else
            {
                Report(pair, $"the reader's {reader} has no branch for the writer's {writer}");
            }
        }
        else if (!Matches(reader, writer))
        {
            var hint = reader.Kind == writer.Kind ? ", because the names differ and the reader has no such alias" : "";
            Report(pair, $"the writer's {writer} cannot be read as {reader}{hint}");
        }
        else if (reader.Size != writer.Size)
        {
            Report(pair, $"{reader} has {writer.Size} bytes in the writer's schema and {reader.Size} in the reader's");
        }
        else if (reader.Logical is AvroDecimal to && writer.Logical is AvroDecimal from && to.Scale != from.Scale)
        {
            Report(pair, $"the writer's {writer.Logical} and the reader's {reader.Logical} differ");
        }
        else if (reader.Kind > AvroKind.String && _seen.Add((reader, writer)))
        {
            CheckMembers(pair);
        }
    }

    private void CheckMembers(Pair pair)
    {
        var (reader, writer) = (pair.Reader, pair.Writer);
        if (reader.Items is not null)
        {
            _pending.Enqueue(new Pair(reader.Items, writer.Items!, pair, "[]"));
        }

        if (reader is { Kind: AvroKind.Enum, DefaultSymbol: null })
        {
            _steps += writer.Symbols.Length;
            var missing = string.Join(", ", writer.Symbols.Where(symbol => reader.IndexOf(symbol) < 0));
            if (missing.Length > 0)
            {
                Report(pair, $"the reader's {reader} has no default and lacks {AvroProblem.Printable(missing, 200)}");
            }
        }

        foreach (var field in reader.Fields)
        {
            _steps += 1 + field.Aliases.Length;
            var index = field.Aliases.Prepend(field.Name).Select(writer.IndexOf).FirstOrDefault(at => at >= 0, -1);
            if (index >= 0)
            {
                _pending.Enqueue(new Pair(field.Type, writer.Fields[index].Type, pair, field.Name));
            }
            else if (!field.HasUsableDefault)
            {
                var lack = field.Default is null ? "has no default" : "has a default that does not fit its type";
                Report(pair with { Parent = pair, Step = field.Name }, $"the writer lacks this field, and it {lack}");
            }
        }
    }

    /// <summary>Like the libraries, it prefers the writer's own type to an earlier branch that matches.</summary>
    private AvroType? FindBranch(AvroType union, AvroType writer)
    {
        if (union.IndexOf(writer.Label) is >= 0 and var index && union.Branches[index].Kind == writer.Kind)
        {
            return union.Branches[index];
        }

        if (!_branchesBySimpleName.TryGetValue(union, out var branches))
        {
            // Unnamed branches are under the empty name. Those that match by an alias come first.
            var byAlias = union.Branches.SelectMany(branch => branch.Aliases.Select(alias => (alias.Simple, branch)));
            var byName = union.Branches.Select(branch => (Simple: branch.Name?.Simple ?? "", branch));
            branches = byAlias.Concat(byName).ToLookup(entry => entry.Simple, entry => entry.branch);
            _branchesBySimpleName.Add(union, branches);
            _steps += branches.Sum(group => group.Count());
        }

        var candidates = branches[writer.Name?.Simple ?? ""];
        return candidates.FirstOrDefault(branch => _steps <= StepsMax && Matches(branch, writer));
    }

    private bool Matches(AvroType reader, AvroType writer)
    {
        _steps++;
        if (reader.Kind != writer.Kind)
        {
            return (writer.Kind, reader.Kind) is (AvroKind.Int, AvroKind.Long)
                or (AvroKind.Int or AvroKind.Long, AvroKind.Float or AvroKind.Double)
                or (AvroKind.Float, AvroKind.Double)
                or (AvroKind.String, AvroKind.Bytes)
                or (AvroKind.Bytes, AvroKind.String);
        }

        if (writer.Name is not { } name || name.Simple == reader.Name?.Simple)
        {
            return true;
        }

        _steps += reader.Aliases.Length;
        return reader.Aliases.Contains(name);
    }

    private void Report(Pair pair, string reason)
    {
        if (_problems.Count == SchemaLimits.ProblemsMax)
        {
            return;
        }

        var problem = new AvroProblem(reason);
        var steps = 0;
        for (var at = pair; at.Parent is not null && steps++ < SchemaLimits.PayloadDepthMax; at = at.Parent)
        {
            problem.In(at.Step == "[]" ? "[]" : $".{at.Step}");
        }

        _problems.Add(problem.ToString());
    }

    /// <param name="Step">The field's name, or <c>[]</c> for the items of an array or map.</param>
    private sealed record Pair(AvroType Reader, AvroType Writer, Pair? Parent, string? Step);
}
