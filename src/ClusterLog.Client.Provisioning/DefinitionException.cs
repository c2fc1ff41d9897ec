using ClusterLog.Protocol;

namespace ClusterLog.Client.Provisioning;

/// <summary>A definition is invalid or cannot be applied. The message has one line for each error.</summary>
public sealed class DefinitionException : ClusterLogException
{
    internal DefinitionException(IReadOnlyList<DefinitionError> errors)
        : base(ErrorCode.InvalidArgument, string.Join(Environment.NewLine, errors)) => Errors = errors;

    /// <summary>The errors, by file and line.</summary>
    public IReadOnlyList<DefinitionError> Errors { get; }
}
