namespace ClusterLog.Simulation.Mutants;

/// <summary>The unmodified source files of a checkout, to which mutants are applied.</summary>
internal sealed class MutantSources(string root)
{
    private readonly Dictionary<string, Dictionary<string, string[]>> _projects = [];

    /// <summary>Returns the files that a mutant changes, without writing them.</summary>
    /// <exception cref="MutantException">A hunk does not match exactly once.</exception>
    public Dictionary<string, string[]> Edit(Mutant mutant)
    {
        var edited = new Dictionary<string, string[]>();
        foreach (var project in mutant.Hunks.GroupBy(static hunk => hunk.Project))
        {
            var files = FilesOf(project.Key).ToDictionary();
            foreach (var hunk in project)
            {
                var (path, lines) = hunk.Apply(files);
                edited[path] = files[path] = lines;
            }
        }

        return edited;
    }

    /// <summary>Writes a mutant into the checkout. Returns the action that restores the files.</summary>
    /// <exception cref="MutantException">A hunk does not match exactly once; nothing was written.</exception>
    public Action Apply(Mutant mutant)
    {
        Action revert = static () => { };
        foreach (var (path, lines) in Edit(mutant))
        {
            var original = File.ReadAllBytes(path);
            revert += () => File.WriteAllBytes(path, original);
            File.WriteAllLines(path, lines);
        }

        return revert;
    }

    private Dictionary<string, string[]> FilesOf(string project)
    {
        var folder = Path.Combine(root, project);
        return _projects.TryGetValue(project, out var files)
            ? files
            : _projects[project] = Directory.GetFiles(folder, "*.cs", SearchOption.AllDirectories)
                .Where(path => Path.GetRelativePath(folder, path).Split(Path.DirectorySeparatorChar)[0] is not ("bin" or "obj"))
                .ToDictionary(static path => path, File.ReadAllLines);
    }
}
