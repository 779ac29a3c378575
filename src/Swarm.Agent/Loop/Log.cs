using Microsoft.Extensions.Logging;
using Swarm.Core.Messages;

namespace Swarm.Agent.Loop;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 1000, Level = LogLevel.Critical,
        Message = "an internal error ended the agent loop; the last inputs were:\n{Inputs}")]
    internal static partial void LoopEnded(ILogger logger, Exception bug, string inputs);

    [LoggerMessage(EventId = 1007, Level = LogLevel.Warning,
        Message = "the recording in {Path} ends here: it reached its limit of {Limit} MiB")]
    internal static partial void RecordingFull(ILogger logger, string path, long limit);

    [LoggerMessage(EventId = 1008, Level = LogLevel.Warning, Message = "the recording in {Path} ends here: {Why}")]
    internal static partial void RecordingFailed(ILogger logger, string path, string why);

    [LoggerMessage(EventId = 1020, Level = LogLevel.Information,
        Message = "campaign {Campaign} '{Name}' was accepted: {Activities} activities")]
    internal static partial void CampaignAccepted(ILogger logger, CampaignId campaign, string name, int activities);

    [LoggerMessage(EventId = 1021, Level = LogLevel.Information, Message = "campaign {Campaign} is {State}")]
    internal static partial void CampaignChanged(ILogger logger, CampaignId campaign, ActivityState state);

    [LoggerMessage(EventId = 1022, Level = LogLevel.Debug, Message = "{Change}")]
    internal static partial void ActivityChanged(ILogger logger, CampaignChange change);

    [LoggerMessage(EventId = 1023, Level = LogLevel.Information, Message = "view {Epoch}: {Members}")]
    internal static partial void ViewChanged(ILogger logger, long epoch, string members);

    [LoggerMessage(EventId = 1024, Level = LogLevel.Information, Message = "{Member} asks to join from {Endpoint}")]
    internal static partial void MemberJoining(ILogger logger, string member, string endpoint);

    [LoggerMessage(EventId = 1025, Level = LogLevel.Debug,
        Message = "slot {Slot} decided in ballot {Ballot}: {Items} items in {Micros} us")]
    internal static partial void RoundDecided(ILogger logger, Slot slot, int ballot, int items, long micros);

    [LoggerMessage(EventId = 1026, Level = LogLevel.Warning,
        Message = "slot {Slot}: ballot {Ballot} timed out waiting for its proposer")]
    internal static partial void RoundTimedOut(ILogger logger, Slot slot, int ballot);

    [LoggerMessage(EventId = 1027, Level = LogLevel.Debug,
        Message = "entry {Sequence} of {Author} was ignored: {Why}")]
    internal static partial void EntryIgnored(ILogger logger, ulong sequence, AgentId author, string why);

    [LoggerMessage(EventId = 1028, Level = LogLevel.Warning,
        Message = "the result of {Activity}, attempt {Attempt}, came too late and was refused ({Code})")]
    internal static partial void ResultRefused(ILogger logger, ActivityId activity, Attempt attempt, ErrorCode code);

    [LoggerMessage(EventId = 1029, Level = LogLevel.Warning, Message = "peer {Peer} misbehaved: {Why}")]
    internal static partial void PeerMisbehaved(ILogger logger, string peer, string why);

    [LoggerMessage(EventId = 1030, Level = LogLevel.Warning, Message = "the broker refused an entry ({Code}): {Why}")]
    internal static partial void AppendRefused(ILogger logger, ErrorCode code, string why);

    [LoggerMessage(EventId = 1031, Level = LogLevel.Error,
        Message = "{Member} signed two different votes for slot {Slot}, ballot {Ballot}: it is barred from committees")]
    internal static partial void MemberBarred(ILogger logger, string member, Slot slot, int ballot);

    [LoggerMessage(EventId = 1032, Level = LogLevel.Information,
        Message = "view {Epoch} installed rings (generation {Generation}): diameter {Diameter} us, bound {Bound} us")]
    internal static partial void RingsInstalled(ILogger logger, long epoch, long generation, int diameter, int bound);

    [LoggerMessage(EventId = 1033, Level = LogLevel.Warning,
        Message = "{Member} sent implausible overlay data: {Why}")]
    internal static partial void OverlayDoubted(ILogger logger, string member, string why);

    [LoggerMessage(EventId = 1034, Level = LogLevel.Information, Message = "the swarm uses protocol {Protocol}")]
    internal static partial void ProtocolChanged(ILogger logger, int protocol);

    [LoggerMessage(EventId = 1045, Level = LogLevel.Error,
        Message = "{Agent} assigned itself {Ignored} activities beyond its share as the proposer of slot {Slot}; "
            + "they were ignored. A correct agent never does this: check it, or remove it with 'swarm agent evict'")]
    internal static partial void ShareExceeded(ILogger logger, AgentId agent, int ignored, Slot slot);
}
