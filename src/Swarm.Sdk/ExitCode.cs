namespace Swarm.Sdk;

/// <summary>The exit codes of <c>swarm</c> and of campaign programs, and their mapping from errors.</summary>
public static class ExitCode
{
    /// <summary>Success.</summary>
    public const int Done = 0;

    /// <summary>The requested operation failed.</summary>
    public const int Failed = 1;

    /// <summary>The command line or the campaign is invalid.</summary>
    public const int Usage = 2;

    /// <summary>No agent can be reached.</summary>
    public const int Unreachable = 3;

    /// <summary>The target was not found, or no agent can run it.</summary>
    public const int NotFound = 4;

    /// <summary>The operation was canceled.</summary>
    public const int Canceled = 5;

    /// <summary>A deadline passed.</summary>
    public const int DeadlinePassed = 6;

    /// <summary>An internal error in Swarm.</summary>
    public const int Bug = 70;

    /// <summary>An input or output error that could lose data.</summary>
    public const int DataAtRisk = 74;

    /// <summary>Permission denied.</summary>
    public const int NotAllowed = 77;

    /// <summary>The host cannot run Swarm as configured.</summary>
    public const int HostUnfit = 78;

    /// <summary>The command was interrupted.</summary>
    public const int Interrupted = 130;

    /// <summary>The exit code of a failure.</summary>
    public static int Of(Exception failure) => failure switch
    {
        SwarmException refusal => Of(refusal.Code),
        InvariantViolationException => Bug,
        OperationCanceledException => Interrupted,
        FormatException => Usage,
        FileNotFoundException { FileName: { } assembly } when assembly.Contains(", Version=") => Bug,
        IOException or UnauthorizedAccessException => DataAtRisk,
        _ => Bug,
    };

    /// <summary>The exit code of an error code.</summary>
    public static int Of(ErrorCode code) => code switch
    {
        ErrorCode.None => Done,
        ErrorCode.CampaignInvalid or ErrorCode.CampaignTooLarge or ErrorCode.CampaignConflict => Usage,
        ErrorCode.BadReference => Usage,
        ErrorCode.UnknownCampaign or ErrorCode.UnknownActivity or ErrorCode.LostFromLog => NotFound,
        ErrorCode.InputMissing or ErrorCode.NobodyCanRun => NotFound,
        ErrorCode.Canceled => Canceled,
        ErrorCode.NotAllowed => NotAllowed,
        ErrorCode.TimedOut => DeadlinePassed,
        ErrorCode.ChecksumMismatch or ErrorCode.DiskFull or ErrorCode.PoolFull => DataAtRisk,
        ErrorCode.PeerUnreachable or ErrorCode.BrokerUnavailable => Unreachable,
        ErrorCode.Draining or ErrorCode.NotReady => Unreachable,
        ErrorCode.PeerRefused or ErrorCode.BrokerRefused or ErrorCode.NotDurable => HostUnfit,
        _ => Failed,
    };
}
