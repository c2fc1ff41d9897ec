using System.Runtime.CompilerServices;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>
/// Bounds one validation or compatibility check. It counts steps, each about the work of applying one simple subschema
/// to one value, so that the outcome does not depend on the machine's load.
/// </summary>
internal sealed class WorkBudget(long stepsMax)
{
    private long _steps;

    /// <summary>The time that patterns have used.</summary>
    public TimeSpan PatternTime { get; set; }

    /// <summary>How many more patterns may move to the non-backtracking engine, which is slow to set up.</summary>
    public int EngineSwitchesLeft { get; set; } = 2;

    public static WorkBudget ForPayload(long bytes) => new(Math.Min(100_000 + (128 * bytes), 2_000_000 + bytes));

    /// <exception cref="SchemaException">The steps or the stack are used up.</exception>
    public void Spend(long steps)
    {
        _steps += steps;
        if (_steps > stepsMax)
        {
            throw new SchemaException($"the check needs more than {stepsMax} steps");
        }

        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw new SchemaException("the subschemas are nested too deeply");
        }
    }
}
