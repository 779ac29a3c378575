namespace Beamline;

/// <summary>The crystal structures that a classifier tells apart.</summary>
internal enum Phase
{
    FaceCentredCubic,
    BodyCentredCubic,
    Hexagonal,
    Diamond,
}
