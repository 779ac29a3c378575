using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>The canonical encoding of a member's capabilities, which is part of a view's digest.</summary>
internal static class CapabilitiesEncoding
{
    internal static CanonicalBytes Add(this CanonicalBytes bytes, Capabilities offered)
    {
        bytes.Add(offered.Resources.MilliCores).Add(offered.Resources.MemoryBytes).Add(offered.Resources.Gpus);
        bytes.Add(offered.SpeedPermille).Add(offered.Plugins).Add(offered.Tags).Add(offered.Aliases);
        bytes.Add(offered.Allow.Rules.Count);
        foreach (AllowRule rule in offered.Allow.Rules)
        {
            bytes.Add(rule.Owners).Add(rule.Plugins).Add(rule.Executables).Add(rule.Data);
            bytes.Add(rule.MilliCores).Add(rule.MemoryBytes).Add(rule.MaxMicros).Add(rule.KeptBytes);
        }

        // These fields are omitted when absent, so that the digests of views in older logs do not change.
        if (offered.EndsMicros > 0)
        {
            bytes.Add("ends").Add(offered.EndsMicros);
        }

        if (offered.Pilots is { } pilots)
        {
            bytes.Add("pilots").Add(pilots.Plugins).Add(pilots.LifetimeMicros);
            bytes.Add(pilots.Resources.MilliCores).Add(pilots.Resources.MemoryBytes).Add(pilots.Resources.Gpus);
        }

        if (offered.ClusterPlugins.Count > 0)
        {
            bytes.Add("cluster").Add(offered.ClusterPlugins);
        }

        return bytes;
    }
}
