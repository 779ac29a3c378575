namespace Swarm.Core.Messages;

/// <summary>The load of a linked site, and what its gateway has measured of the link.</summary>
/// <param name="FreeMilliCores">The cores that others leave for this site, including those that it uses.</param>
/// <param name="RoundTripMicros">The round-trip time.</param>
/// <param name="BytesPerSecond">The bandwidth; 0 if no transfer was large enough to show it.</param>
public readonly record struct SiteLoad(int FreeMilliCores, long RoundTripMicros, long BytesPerSecond);
