namespace Swarm.Model;

/// <summary>
/// Classifies an <see cref="ErrorCode"/>. Classification depends only on the code, never on message text.
/// </summary>
public static class ErrorCodes
{
    /// <summary>Whether another attempt may succeed.</summary>
    public static bool IsRetryable(this ErrorCode code) => (int)code switch
    {
        >= 100 and < 200 => false,
        (int)ErrorCode.PluginRefused or (int)ErrorCode.Quarantined => false,
        (int)ErrorCode.NobodyCanRun or (int)ErrorCode.TooManyReleases => false,
        _ => true,
    };

    /// <summary>
    /// Whether the infrastructure, rather than the activity, caused the failure. Such a failure starts a new attempt
    /// but does not use up a retry.
    /// </summary>
    public static bool IsInfrastructure(this ErrorCode code) =>
        code is ErrorCode.DiskFull || ((int)code is >= 300 and < 700 && code is not ErrorCode.OutputRejected);
}
