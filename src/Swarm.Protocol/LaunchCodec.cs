using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>Converts the record of how a campaign was started.</summary>
internal static class LaunchCodec
{
    internal static V1.LaunchRecord? Encode(LaunchRecord? launch)
    {
        if (launch is null)
        {
            return null;
        }

        V1.LaunchRecord wire = new() { CommandLine = launch.CommandLine };
        ActivityWriter.WritePairs(launch.Parameters, wire.Parameters);
        ActivityWriter.WritePairs(launch.Sources, wire.Sources);
        return wire;
    }

    internal static LaunchRecord? Decode(V1.LaunchRecord? wire) => wire is null ? null : new()
    {
        CommandLine = wire.CommandLine,
        Parameters = wire.Parameters,
        Sources = wire.Sources,
    };
}
