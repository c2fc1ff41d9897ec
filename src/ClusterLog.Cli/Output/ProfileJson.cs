namespace ClusterLog.Cli.Output;

internal sealed record ProfileJson(string Name, string Bootstrap, string? User);

internal sealed record ProfileListJson(IReadOnlyList<ProfileJson> Profiles);

internal sealed record ProfileFileJson(string Name, string File);
