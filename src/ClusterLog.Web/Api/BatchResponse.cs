namespace ClusterLog.Web.Api;

/// <summary>The outcome of each item of a request, in the request's order.</summary>
internal sealed record BatchResponse<T>(IReadOnlyList<T> Results)
    where T : class
{
    /// <summary>200 if all succeeded, and the error's status if all failed alike. Otherwise 422, which no client retries by itself.</summary>
    public IResult ToResult(Func<T, Problem?> errorOf)
    {
        var errors = Results.Select(errorOf).OfType<Problem>().ToList();
        return errors.Count == 0 ? TypedResults.Ok(this)
            : errors.Count(error => error.Status == errors[0].Status) == Results.Count ? errors[0] with { Results = Results }
            : new Problem(StatusCodes.Status422UnprocessableEntity, "PartialFailure", $"{errors.Count} of {Results.Count} items failed. See the results.")
            {
                IsOutcomeUnknown = errors.Exists(static error => error.IsOutcomeUnknown),
                RetryAfterSeconds = errors.Max(static error => error.RetryAfterSeconds),
                Results = Results,
            };
    }
}
